/** Identifies a part of a run: a scenario, a step, or a step of a scenario. Empty for the whole run. */
export interface PartName {
  scenario?: string
  /** The name of a step, a transaction, or a script's requests. */
  step?: string
  /** A transaction may have the same name as a step. */
  transaction?: true
  /** Its times cannot be compared with those of a run that measured it without pauses. */
  includesPauses?: true
}

/** The same for the same part in different runs, whatever the order of their steps. */
export function partKey({ scenario, step, transaction }: PartName): string {
  return JSON.stringify([scenario, step, transaction])
}

export function isWholeRun({ scenario, step }: PartName): boolean {
  return scenario === undefined && step === undefined
}
