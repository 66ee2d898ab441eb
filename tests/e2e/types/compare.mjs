// Derives compatibility checks from every export of a released declaration file, and runs them on a later file.
// Assignability alone is too weak: it ignores a lost optional key, and a known break would hide every other break in the same type.

import ts from "typescript";

/** @typedef {"read" | "write"} Use A program reads new values as the old type, or writes old values to the new type. */

/**
 * Lists the changes that can stop a program from compiling, each as `path: problem`.
 * @param {ts.Program} program a strict program that contains both files
 * @param {string} oldFile
 * @param {string} newFile
 * @returns {string[]}
 */
export function breakingChanges(program, oldFile, newFile) {
  const checker = program.getTypeChecker();
  const [before, after] = [oldFile, newFile].map((file) => exportedTypes(checker, program.getSourceFile(file)));
  const comparison = new Comparison(checker);
  const kept = [...before.keys()].filter((name) => after.has(name));
  const problems = [...before.keys()].filter((name) => !after.has(name)).map((name) => `${name}: is not exported`);
  // A generic type is checked through the exports that instantiate it.
  const pairs = kept.filter((name) => before.get(name)).map((name) => [name, before.get(name), after.get(name) ?? checker.getUnknownType()]);
  for (const [, old, current] of pairs) comparison.skipNested(old, current);
  for (const [name, old, current] of pairs) {
    for (const use of name.startsWith("typeof ") ? ["read"] : ["read", "write"]) {
      problems.push(...below(name, comparison.unions(old, current, use)));
    }
  }
  return [...new Set([...problems, ...lostAssignments(checker, pairs)])];
}

/**
 * The type of each export, under `typeof name` for a value. A generic type is `null`.
 * @param {ts.TypeChecker} checker
 * @param {ts.SourceFile} source
 * @returns {Map<string, ts.Type | null>}
 */
function exportedTypes(checker, source) {
  const types = new Map();
  for (const exported of checker.getExportsOfModule(checker.getSymbolAtLocation(source))) {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    const isGeneric = symbol.declarations.some(({ typeParameters }) => typeParameters);
    if (symbol.flags & ts.SymbolFlags.Value) types.set(`typeof ${exported.name}`, checker.getTypeOfSymbol(symbol));
    if (symbol.flags & ts.SymbolFlags.Type) types.set(exported.name, isGeneric ? null : checker.getDeclaredTypeOfSymbol(symbol));
  }
  return types;
}

/**
 * Finds the assignments that no longer compile between an exported type and any export, field, parameter or result.
 * @param {ts.TypeChecker} checker
 * @param {[string, ts.Type, ts.Type][]} pairs the name, old type and new type of each export
 */
function lostAssignments(checker, pairs) {
  const parts = (type) =>
    new Map([
      ["", type],
      ...(isObject(type) ? type.getProperties() : []).map((field) => [`.${field.name}`, checker.getTypeOfSymbol(field)]),
      ...type.getCallSignatures().flatMap((call) => [["()", call.getReturnType()], ...call.parameters.map((_, index) => [`(${index})`, call.getTypeParameterAtPosition(index)])]),
    ]);
  const places = pairs.flatMap(([name, old, current]) => {
    const kept = parts(current);
    return [...parts(old)].filter(([path]) => kept.has(path)).map(([path, type]) => ({ name: name + path, old: type, current: kept.get(path), isNamed: !path && !name.startsWith("typeof ") }));
  });
  const isLost = (from, to) => checker.isTypeAssignableTo(from.old, to.old) && !checker.isTypeAssignableTo(from.current, to.current);
  return places.flatMap((from) => places.filter((to) => (from.isNamed || to.isNamed) && isLost(from, to)).map((to) => `${from.name}: is not assignable to ${to.name}`));
}

/** @type {(path: string, problems: string[]) => string[]} */
const below = (path, problems) => problems.map((problem) => path + problem);

/** @type {(type: ts.Type) => boolean} */
const isObject = (type) => (type.isIntersection() ? type.types.every(isObject) : Boolean(type.flags & ts.TypeFlags.Object));

/** @type {(field: ts.Symbol) => boolean} */
const isOptional = (field) => Boolean(field.flags & ts.SymbolFlags.Optional);

/** @type {(field: ts.Symbol) => boolean} */
const isReadonly = (field) => (field.declarations ?? []).some((node) => ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Readonly);

/** @typedef {(old: ts.Type, current: ts.Type, use: Use) => string[]} Check Returns problems with paths relative to the types. */

/** Walks an old and a new type together. The compiler decides on the leaves. */
class Comparison {
  /** @type {Map<ts.Type, Map<ts.Type, Partial<Record<Use, string[]>>>>} */
  #results = new Map();

  /** @param {ts.TypeChecker} checker */
  constructor(checker) {
    this.checker = checker;
  }

  /** @type {(old: ts.Type, current: ts.Type) => Partial<Record<Use, string[]>>} */
  #cached(old, current) {
    if (!this.#results.has(old)) this.#results.set(old, new Map());
    const results = this.#results.get(old);
    if (!results.has(current)) results.set(current, {});
    return results.get(current);
  }

  /**
   * Reports the problems of an export only under its name, and not wherever it is used.
   * @type {(old: ts.Type, current: ts.Type) => void}
   */
  skipNested(old, current) {
    Object.assign(this.#cached(old, current), { read: [], write: [] });
  }

  /** @type {Check} */
  types(old, current, use) {
    const cached = this.#cached(old, current);
    if (!cached[use]) {
      cached[use] = []; // Ends the recursion of a recursive type.
      cached[use] = this.unions(old, current, use);
    }
    return cached[use];
  }

  /**
   * Each variant of the source must fit a variant of the target.
   * @type {Check}
   */
  unions(old, current, use) {
    const { checker } = this;
    if (old === current) return [];
    if (current.flags & ts.TypeFlags.Any) return [": is any"];
    if (old.flags & ts.TypeFlags.Any) return [": is no longer any"];
    const [source, target] = use === "read" ? [current, old] : [old, current];
    if (target.flags & ts.TypeFlags.Unknown) return [];
    const targets = this.variants(target).filter(isObject);
    const misfits = [];
    const problems = this.variants(source).flatMap((variant) => {
      const candidates = isObject(variant) ? targets.filter((other) => this.isCounterpart(variant, other, targets.length)) : [];
      const tag = source.isUnion() ? this.tag(variant) : "";
      if (candidates.length === 0) {
        if (!checker.isTypeAssignableTo(variant, target)) misfits.push(tag || this.describe(variant));
        return [];
      }
      const results = candidates.map((other) => (use === "read" ? this.objects(other, variant, use) : this.objects(variant, other, use)));
      return below(tag, results.sort((left, right) => left.length - right.length)[0]);
    });
    return misfits.length ? [`: ${use === "read" ? "may be" : "refuses"} ${[...new Set(misfits)].sort().join(", ")}`, ...problems] : problems;
  }

  /** @type {(type: ts.Type) => ts.Type[]} */
  variants(type) {
    return (type.isUnion() ? type.types : [type]).filter((variant) => !this.checker.isTypeAssignableTo(variant, this.checker.getNeverType()));
  }

  /**
   * True if two object types can be versions of each other. Variants of a union must agree on their required keys and tags.
   * @type {(source: ts.Type, target: ts.Type, choices: number) => boolean}
   */
  isCounterpart(source, target, choices) {
    const { checker } = this;
    if (checker.isArrayLikeType(source) !== checker.isArrayLikeType(target)) return false;
    if (checker.isTupleType(target) && !checker.isTupleType(source)) return false;
    const tag = this.tagField(source);
    const other = tag && target.getProperty(tag.name);
    if (other) return checker.isTypeAssignableTo(checker.getTypeOfSymbol(tag), checker.getTypeOfSymbol(other));
    return choices === 1 || target.getProperties().every((field) => isOptional(field) || source.getProperty(field.name));
  }

  /** @type {(type: ts.Type) => ts.Symbol | undefined} */
  tagField(type) {
    return type.getProperties().find((field) => this.checker.getTypeOfSymbol(field).isStringLiteral());
  }

  /** @type {(type: ts.Type) => string} */
  tag(type) {
    const field = this.tagField(type);
    return field ? `<${this.checker.getTypeOfSymbol(field).value}>` : "";
  }

  /** @type {(type: ts.Type) => string} */
  describe(type) {
    if (!isObject(type)) return this.checker.typeToString(type.isIntersection() ? type.types.find((part) => !isObject(part)) : type);
    if (this.checker.isArrayLikeType(type)) return "an array";
    const required = type.getProperties().filter((field) => !isOptional(field));
    return `{${required.map(({ name }) => name).sort().join(" ")}}`;
  }

  /** @type {Check} */
  objects(old, current, use) {
    const { checker } = this;
    if (checker.isArrayLikeType(old)) return this.arrays(old, current, use);
    const problems = [...this.fields(old, current, use), ...this.signatures(old, current, use)];
    const [oldValue, newValue] = [old.getStringIndexType(), current.getStringIndexType()];
    if (oldValue) problems.push(...below(".*", newValue ? this.types(oldValue, newValue, use) : [": is missing"]));
    if (!current.getProperty("then")) return problems;
    // A promise may also have the fields of its result. Their problems are reported once.
    const results = [checker.getAwaitedType(old), checker.getAwaitedType(current)];
    const repeated = this.unions(...results, use);
    return [...problems.filter((problem) => !repeated.includes(problem)), ...below(".then", this.types(...results, use))];
  }

  /** @type {Check} */
  arrays(old, current, use) {
    const { checker } = this;
    const problems = below("[]", this.types(old.getNumberIndexType(), current.getNumberIndexType(), use));
    if (old.getProperty("push") && !current.getProperty("push")) problems.push(": is readonly");
    if (checker.isTupleType(old) && checker.isTupleType(current)) problems.push(...this.fields(old, current, use));
    if (use === "write") return problems;
    // In an intersection of arrays, a callback gets another element type than an index does.
    const argument = (callable) => callable.getCallSignatures()[0].getTypeParameterAtPosition(0);
    const mapped = (array) => argument(argument(checker.getTypeOfSymbol(array.getProperty("map"))));
    return [...problems, ...below("[]", this.types(mapped(old), mapped(current), use))];
  }

  /** @type {Check} */
  fields(old, current, use) {
    const { checker } = this;
    const kept = new Map(current.getProperties().map((field) => [field.name, field]));
    const problems = old.getProperties().flatMap((field) => {
      const other = kept.get(field.name);
      if (!other) return [`.${field.name}: is missing`];
      // Both inherit this member from a standard type, such as `Promise`.
      if (field.valueDeclaration && field.valueDeclaration === other.valueDeclaration) return [];
      if (isReadonly(other) && !isReadonly(field)) return [`.${field.name}: is readonly`];
      return below(`.${field.name}`, this.types(checker.getTypeOfSymbol(field), checker.getTypeOfSymbol(other), use));
    });
    const given = new Set(old.getProperties().filter((field) => !isOptional(field)).map(({ name }) => name));
    const required = [...kept.values()].filter((field) => !isOptional(field) && !given.has(field.name)).map(({ name }) => name);
    return use === "write" && required.length ? [...problems, `: requires ${required.sort().join(", ")}`] : problems;
  }

  /** @type {Check} */
  signatures(old, current, use) {
    const { checker } = this;
    // Programs call the package's functions, and do not implement them.
    if (use === "write") return [];
    const arity = (call) => call.parameters.filter(({ valueDeclaration }) => !checker.isOptionalParameter(valueDeclaration)).length;
    const compare = (before, after) => [
      ...(arity(after) > arity(before) || after.parameters.length < before.parameters.length ? [": takes another number of arguments"] : []),
      ...before.parameters.slice(0, after.parameters.length).flatMap((_, index) =>
        below(`(${index})`, this.types(before.getTypeParameterAtPosition(index), after.getTypeParameterAtPosition(index), "write")),
      ),
      ...below("()", this.types(before.getReturnType(), after.getReturnType(), "read")),
    ];
    return [ts.SignatureKind.Call, ts.SignatureKind.Construct].flatMap((kind) =>
      checker.getSignaturesOfType(old, kind).flatMap((before) => {
        const results = checker.getSignaturesOfType(current, kind).map((after) => compare(before, after));
        return results.sort((left, right) => left.length - right.length)[0] ?? [": is not callable"];
      }),
    );
  }
}
