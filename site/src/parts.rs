//! Divides the finished program into parts that are loaded one after the other.
//!
//! All parts are one program: they share memory, tables and globals, and each imports what it calls of those before it. A function
//! of a later part has a place in the table of functions. A stub stands there until its part is here: it loads the next part, which
//! puts its own functions into their places, and calls again. So the division decides when code arrives, and never what it does.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use walrus::ir;
use walrus::{
    ConstExpr, DataKind, ElementItems, ElementKind, Function, FunctionBuilder, FunctionId,
    FunctionKind, GlobalKind, ImportKind, ImportedFunction, LocalFunction, Module, ModuleConfig,
    TableId, TypeId,
};

use crate::linked::Linked;
use crate::reach::Reach;

/// Name under which a part imports those before it.
const BEFORE: &str = "before";

/// The exported function that loads the next part at once (`web/src/rest.rs`).
const LOAD: &str = "loadRest";

/// Divides a program into `count` parts; `earliest` tells the first part in which a function may be, by its name and whether it is
/// small. Functions and data come with the first part that refers to them.
///
/// # Errors
/// A sentence, if it is no program that loads its parts.
pub(crate) fn divide(
    program: &[u8],
    linked: &Linked,
    count: usize,
    earliest: impl Fn(&str, bool) -> usize,
) -> Result<Vec<Module>, String> {
    let mut first = parse(program)?;
    let reach = |part| {
        Reach::of(&first, linked, |name, is_small| {
            earliest(name, is_small) > part
        })
    };
    let reaches = (0..count - 1).map(reach).collect::<Result<_, _>>()?;
    let division = Division::of(&first, reaches)?;
    let (mut parts, mut wanted) = (Vec::new(), Wanted::new());
    // From the last one on: a part must know what later ones want of it.
    for part in (1..count).rev() {
        let data = take_data(&mut first, &division.reaches[part - 1].late_data(linked));
        let mut module = parse(program)?;
        division.keep_later(&mut module, part)?;
        load_data(&mut module, data);
        parts.push(finish(module, &mut wanted, |id| division.part(id) == part));
    }
    division.keep_first(&mut first)?;
    export_state(&mut first);
    parts.push(finish(first, &mut wanted, |id| division.part(id) == 0));
    parts.reverse();
    Ok(parts)
}

/// Functions that are alike stand together, in the order of their names, which compresses better.
fn parse(program: &[u8]) -> Result<Module, String> {
    let mut config = ModuleConfig::new();
    config.generate_name_section(false);
    config.generate_producers_section(false);
    config.function_order(|module, functions| {
        functions.sort_by_cached_key(|function| module.funcs.get(function.id()).name.clone());
    });
    let mut module = config.parse(program).map_err(|cause| cause.to_string())?;
    // They are of the program as it was linked.
    for section in ["linking", "reloc.CODE", "reloc.DATA"] {
        module.customs.remove_raw(section);
    }
    Ok(module)
}

fn function_table(module: &Module) -> Result<TableId, String> {
    let table = module.tables.main_function_table();
    let table = table.map_err(|cause| cause.to_string())?;
    table.ok_or_else(|| "the program has no table of functions".into())
}

/// Places in the table of functions, and the number of the function that belongs there.
type Places = BTreeMap<u32, usize>;

/// Numbers of the functions that later parts import.
type Wanted = BTreeSet<usize>;

/// The part and the place of each function.
struct Division {
    /// For each part but the last, all that is there with it.
    reaches: Vec<Reach>,
    /// Functions of JavaScript: the first part imports them for all.
    imported: BTreeSet<usize>,
    places: Places,
    /// A place of each function that has one.
    homes: BTreeMap<usize, u32>,
    /// Size of the table as it was linked; further places are for functions that were only called directly.
    end: u32,
    /// Number of the function that loads the next part.
    load: usize,
}

impl Division {
    fn of(module: &Module, reaches: Vec<Reach>) -> Result<Self, String> {
        let table = function_table(module)?;
        let load = module.exports.get_func(LOAD);
        let load = load.map_err(|_| format!("the program does not export `{LOAD}`"))?;
        let mut places = places(module, table)?;
        let mut homes: BTreeMap<_, _> = places.iter().map(|(place, id)| (*id, *place)).collect();
        let end = module.tables.get(table).initial as u32;
        let entries = reaches.iter().flat_map(|reach| &reach.entries);
        let homeless: BTreeSet<_> = entries.filter(|id| !homes.contains_key(id)).collect();
        for (place, id) in (end..).zip(homeless) {
            places.insert(place, *id);
            homes.insert(*id, place);
        }
        let is_imported = |function: &&Function| matches!(function.kind, FunctionKind::Import(_));
        let imported = module.funcs.iter().filter(is_imported);
        let imported = imported.map(|function| function.id().index()).collect();
        Ok(Self {
            reaches,
            imported,
            places,
            homes,
            end,
            load: load.index(),
        })
    }

    fn part(&self, id: usize) -> usize {
        let lacks = |reach: &&Reach| !reach.functions.contains(&id) && !self.imported.contains(&id);
        self.reaches.iter().take_while(lacks).count()
    }

    /// Sends a part's calls of later functions through the table. Returns what it puts there: its own functions, and stubs for those
    /// that it is the first to call.
    fn link(&self, module: &mut Module, part: usize, table: TableId) -> BTreeMap<u32, FunctionId> {
        let ids = all(module.funcs.iter().map(Function::id));
        let mut stubs = BTreeMap::new();
        for id in self
            .reaches
            .get(part)
            .into_iter()
            .flat_map(|reach| &reach.entries)
        {
            let (ty, home) = (module.funcs.get(ids[*id]).ty(), (table, self.homes[id]));
            module.funcs.get_mut(ids[*id]).kind =
                FunctionKind::Local(pass_on(module, ty, home, None));
            if !self.reaches[..part]
                .iter()
                .any(|before| before.entries.contains(id))
            {
                let stub = pass_on(module, ty, home, Some(ids[self.load]));
                stubs.insert(*id, module.funcs.add_local(stub));
            }
        }
        let own = |id: usize| (self.part(id) == part).then_some(ids[id]);
        let put =
            |(place, id): (&u32, &usize)| Some((*place, own(*id).or(stubs.get(id).copied())?));
        self.places.iter().filter_map(put).collect()
    }

    /// Leaves of a program its first part.
    fn keep_first(&self, module: &mut Module) -> Result<(), String> {
        let table = function_table(module)?;
        let put = self.link(module, 0, table);
        for id in all(module.tables.get_mut(table).elem_segments.drain()) {
            module.elements.delete(id);
        }
        fill(module, table, put);
        let more = self.places.range(self.end..).count() as u64;
        let table = module.tables.get_mut(table);
        table.initial += more;
        table.maximum = table.maximum.map(|most| most + more);
        Ok(())
    }

    /// Leaves of a program one of its later parts, which imports what is in those before.
    fn keep_later(&self, module: &mut Module, part: usize) -> Result<(), String> {
        let table = function_table(module)?;
        forget_contents(module);
        import_state(module);
        let ids = module.funcs.iter().map(Function::id);
        for id in all(ids.filter(|id| self.part(id.index()) < part)) {
            import(module, id);
        }
        let put = self.link(module, part, table);
        fill(module, table, put);
        Ok(())
    }
}

/// The table as it was linked.
fn places(module: &Module, table: TableId) -> Result<Places, String> {
    let mut places = Places::new();
    for element in module.elements.iter() {
        let (ElementKind::Active { table: of, offset }, ElementItems::Functions(ids)) =
            (&element.kind, &element.items)
        else {
            continue;
        };
        let Some(offset) = constant(offset) else {
            return Err(
                "the table of functions is filled from a place that is not constant".into(),
            );
        };
        if *of == table {
            places.extend((offset..).zip(ids.iter().map(FunctionId::index)));
        }
    }
    Ok(places)
}

fn constant(offset: &ConstExpr) -> Option<u32> {
    match offset {
        ConstExpr::Value(ir::Value::I32(offset)) => Some(offset.cast_unsigned()),
        _ => None,
    }
}

/// Takes data out of a program, which has zeros there afterwards: addresses, and what stood there.
fn take_data(module: &mut Module, late: &[Range<u32>]) -> Vec<(u32, Vec<u8>)> {
    let mut taken = Vec::new();
    for id in all(module.data.iter().map(walrus::Data::id)) {
        let data = module.data.get_mut(id);
        let DataKind::Active { offset, .. } = &data.kind else {
            continue;
        };
        let Some(start) = constant(offset) else {
            continue;
        };
        let whole = start..start + data.value.len() as u32;
        for range in late.iter().filter(|range| whole.contains(&range.start)) {
            let bytes =
                &mut data.value[(range.start - start) as usize..(range.end - start) as usize];
            taken.push((range.start, bytes.to_vec()));
            bytes.fill(0);
        }
    }
    taken
}

/// A function that hands its arguments on to whatever stands at a place of the table.
fn pass_on(
    module: &mut Module,
    ty: TypeId,
    (table, place): (TableId, u32),
    before: Option<FunctionId>,
) -> LocalFunction {
    let (params, results) = module.types.params_results(ty);
    let (params, results) = (params.to_vec(), results.to_vec());
    let values: Vec<_> = params.iter().map(|of| module.locals.add(*of)).collect();
    let mut function = FunctionBuilder::new(&mut module.types, &params, &results);
    let mut body = function.func_body();
    if let Some(before) = before {
        body.call(before);
    }
    for value in &values {
        body.local_get(*value);
    }
    body.i32_const(place.cast_signed()).call_indirect(ty, table);
    function.local_func(values)
}

/// Puts functions into their places when the program starts.
fn fill(module: &mut Module, table: TableId, put: BTreeMap<u32, FunctionId>) {
    for run in all(put.into_iter()).chunk_by(|(one, _), (next, _)| one + 1 == *next) {
        let offset = ConstExpr::Value(ir::Value::I32(run[0].0.cast_signed()));
        let functions = ElementItems::Functions(run.iter().map(|(_, id)| *id).collect());
        let filled = module
            .elements
            .add(ElementKind::Active { table, offset }, functions);
        module.tables.get_mut(table).elem_segments.insert(filled);
    }
}

/// Takes a function from the parts before.
fn import(module: &mut Module, id: FunctionId) {
    let (function, name) = (module.funcs.get(id), shared('f', id.index()));
    if let FunctionKind::Import(import) = &function.kind {
        let import = module.imports.get_mut(import.import);
        (import.module, import.name) = (BEFORE.into(), name);
    } else {
        let (ty, import) = (function.ty(), module.imports.add(BEFORE, &name, id));
        module.funcs.get_mut(id).kind = FunctionKind::Import(ImportedFunction { import, ty });
    }
}

/// Puts data into memory when the program starts.
fn load_data(module: &mut Module, data: Vec<(u32, Vec<u8>)>) {
    let Some(memory) = module.memories.iter().next().map(walrus::Memory::id) else {
        return;
    };
    for (address, bytes) in data {
        let offset = ConstExpr::Value(ir::Value::I32(address.cast_signed()));
        let kind = DataKind::Active { memory, offset };
        let data = module.data.add(kind, bytes);
        module.memories.get_mut(memory).data_segments.insert(data);
    }
}

/// Removes what the first part does already: what JavaScript sees, and what memory and tables begin with.
fn forget_contents(module: &mut Module) {
    module.start = None;
    for id in all(module.exports.iter().map(walrus::Export::id)) {
        module.exports.delete(id);
    }
    for id in all(module.data.iter().map(walrus::Data::id)) {
        module.data.delete(id);
    }
    for id in all(module.elements.iter().map(walrus::Element::id)) {
        module.elements.delete(id);
    }
    module
        .memories
        .iter_mut()
        .for_each(|memory| memory.data_segments.clear());
    module
        .tables
        .iter_mut()
        .for_each(|table| table.elem_segments.clear());
}

/// Takes memory, tables and globals from the first part.
fn import_state(module: &mut Module) {
    for memory in module.memories.iter_mut() {
        let id = memory.id();
        memory.import = Some(module.imports.add(BEFORE, &shared('m', id.index()), id));
    }
    for table in module.tables.iter_mut() {
        let id = table.id();
        // It has grown by the places that were added.
        table.maximum = None;
        table.import = Some(module.imports.add(BEFORE, &shared('t', id.index()), id));
    }
    for id in all(module.globals.iter().map(walrus::Global::id)) {
        let import = module.imports.add(BEFORE, &shared('g', id.index()), id);
        module.globals.get_mut(id).kind = GlobalKind::Import(import);
    }
}

/// Offers memory, tables and globals to later parts.
fn export_state(first: &mut Module) {
    let exports = &mut first.exports;
    for id in first.memories.iter().map(walrus::Memory::id) {
        exports.add(&shared('m', id.index()), id);
    }
    for id in first.tables.iter().map(walrus::Table::id) {
        exports.add(&shared('t', id.index()), id);
    }
    for id in first.globals.iter().map(walrus::Global::id) {
        exports.add(&shared('g', id.index()), id);
    }
}

/// Finishes a part: it exports those of its own functions that are wanted, and what it imports is wanted from then on.
fn finish(mut module: Module, wanted: &mut Wanted, is_own: impl Fn(usize) -> bool) -> Module {
    let ids = all(module.funcs.iter().map(Function::id));
    for id in wanted.iter().filter(|id| is_own(**id)) {
        module.exports.add(&shared('f', *id), ids[*id]);
    }
    walrus::passes::gc::run(&mut module);
    wanted.extend(
        module
            .imports
            .iter()
            .filter_map(|import| match import.kind {
                ImportKind::Function(id) => Some(id.index()),
                _ => None,
            }),
    );
    module
}

/// Name of something that the parts share; JavaScript has no such names.
fn shared(sort: char, number: usize) -> String {
    format!("{sort}.{number:x}")
}

/// The numbers of things, so that they can be changed meanwhile.
fn all<T>(ids: impl Iterator<Item = T>) -> Vec<T> {
    ids.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::linked::{Piece, References};
    use crate::reach::SMALL;

    /// Addresses of two texts.
    const TEXTS: [Range<u32>; 2] = [1024..1064, 1064..1104];

    /// A program whose exported function calls one that comes late; each has a text of its own.
    fn program() -> (Vec<u8>, Linked) {
        let mut module = Module::default();
        module
            .tables
            .add_local(false, 0, None, walrus::RefType::FUNCREF);
        module.memories.add_local(false, false, 1, None, None);
        let load = FunctionBuilder::new(&mut module.types, &[], &[]);
        let load = load.finish(Vec::new(), &mut module.funcs);
        let late = function(&mut module, "late", |body| {
            (0..=SMALL).for_each(|_| {
                body.i32_const(7).drop();
            });
        });
        let open = function(&mut module, "open", |body| {
            body.call(late);
        });
        load_data(&mut module, vec![(TEXTS[0].start, b"text".repeat(20))]);
        module.exports.add(LOAD, load);
        module.exports.add("open", open);
        let texts = TEXTS.map(|place| Piece {
            place,
            is_constant: true,
            references: References::default(),
        });
        let own = |text| References {
            data: [text].into(),
            ..References::default()
        };
        let functions = [("open".to_owned(), own(0)), ("late".to_owned(), own(1))];
        let linked = Linked {
            functions: functions.into(),
            data: texts.into(),
        };
        (module.emit_wasm(), linked)
    }

    fn function(
        module: &mut Module,
        name: &str,
        write: impl FnOnce(&mut walrus::InstrSeqBuilder<'_>),
    ) -> FunctionId {
        let mut function = FunctionBuilder::new(&mut module.types, &[], &[]);
        function.name(name.into());
        write(&mut function.func_body());
        function.finish(Vec::new(), &mut module.funcs)
    }

    /// The program in several parts, with the late function in one of them.
    fn divided<const COUNT: usize>(late: usize) -> [Module; COUNT] {
        let (program, linked) = program();
        let parts = divide(&program, &linked, COUNT, |name, _| {
            if name == "late" { late } else { 0 }
        });
        let mut parts = parts.expect("a program that can be divided");
        std::array::from_fn(|part| parse(&parts[part].emit_wasm()).expect("a program"))
    }

    #[test]
    fn a_function_is_in_one_part_only() {
        for late in 0..3 {
            let has = |part: Module| part.funcs.iter_local().any(|(_, body)| body.size() > SMALL);
            assert_eq!(divided(late).map(has), [0, 1, 2].map(|part| part == late));
        }
    }

    #[test]
    fn the_rest_has_what_comes_late_and_takes_its_place() {
        let [first, rest] = divided(1);
        let sizes = |module: &Module| module.funcs.iter_local().map(|(_, body)| body.size()).max();
        assert!(sizes(&first) < Some(SMALL));
        assert!(sizes(&rest) > Some(SMALL));
        // Its place in the table, where the first part has a stub.
        let filled = |module: &Module| {
            let tables = module.elements.iter().map(|element| match &element.items {
                ElementItems::Functions(functions) => functions.len(),
                ElementItems::Expressions(..) => 0,
            });
            tables.sum::<usize>()
        };
        assert_eq!([filled(&first), filled(&rest)], [1, 1]);
    }

    #[test]
    fn each_part_has_the_data_that_it_refers_to() {
        let [first, rest] = divided(1);
        let data = |module: &Module| -> Vec<Vec<u8>> {
            module.data.iter().map(|data| data.value.clone()).collect()
        };
        assert_eq!(data(&first), [[b"text".repeat(10), vec![0; 40]].concat()]);
        assert_eq!(data(&rest), [b"text".repeat(10)]);
    }

    #[test]
    fn a_program_that_cannot_be_divided_is_refused() {
        let none = Module::default().emit_wasm();
        let refused = |program: &[u8]| divide(program, &Linked::default(), 2, |_, _| 1).err();
        let sentence = refused(&none);
        assert_eq!(
            sentence.as_deref(),
            Some("the program has no table of functions")
        );
        let sentence = refused(&program().0);
        assert_eq!(
            sentence.as_deref(),
            Some("the linker does not know the function `late`")
        );
    }
}
