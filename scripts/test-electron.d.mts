export interface TestElectron {
  binary: string
  version: string
  /** Its version and origin, for logs. */
  name: string
}

export function installedElectron(): TestElectron | null
export function installElectron(): TestElectron | null
