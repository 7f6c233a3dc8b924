import { Registry } from '../../shared/registry.ts'
import type { MasterDeps, MasterDriver, WorkDeps, WorkNodeDriver } from './common/driver.ts'
import { StressMasterDriver } from './coordinator/master-driver.ts'
import { strategies, type Strategy } from './shares/strategies.ts'
import { StressWorkDriver } from './worker/member-driver.ts'

/** The drivers that a node can use, as factories by name. Each term gets a fresh master driver. */
export interface DriverKit {
  masters: Registry<MasterDeps, MasterDriver>
  workers: Registry<WorkDeps, WorkNodeDriver>
  strategies: Registry<void, Strategy>
}

export const STRESS = 'stress'

/** A kit with the drivers of load testing, registered as `stress`. */
export function stressDrivers(): DriverKit {
  return {
    masters: new Registry<MasterDeps, MasterDriver>('master driver').register(
      STRESS,
      (deps) => new StressMasterDriver(deps),
    ),
    workers: new Registry<WorkDeps, WorkNodeDriver>('work driver').register(
      STRESS,
      (deps) => new StressWorkDriver(deps),
    ),
    strategies: strategies(),
  }
}
