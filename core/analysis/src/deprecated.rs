//! Released names of items that have moved or been renamed. `docs/upgrading.md` lists the replacements.

pub(crate) mod renamed;

pub(crate) mod experiment {
    use netsplit_base::params::{Field, Issues};
    use netsplit_model::scenario::{Claim, Document};

    use crate::experiment::{ClaimGroup, ClaimResult, claim_results};

    /// Tests one of a lab's claims (expected results) on seeds 1 to `seeds`, and calls `begins` before each run.
    #[deprecated = "use `ClaimGroup` and `claim_results`"]
    pub fn check_claim(
        document: &Document,
        claim: &Claim,
        seeds: u32,
        mut begins: impl FnMut(u32),
    ) -> Result<ClaimResult, Issues> {
        let mut document = document.clone();
        document.set("claims", vec![claim.write()].into())?;
        let mut runs = Vec::new();
        for group in ClaimGroup::all(&document, |_| seeds)? {
            for seed in group.seeds() {
                begins(seed);
                runs.extend(group.run(seed));
            }
        }
        Ok(claim_results(std::slice::from_ref(claim), &runs).remove(0))
    }
}
