import { ThreadSupply } from './engine/threads/thread-supply.ts'
import type { EngineEntries } from './engine/threads/thread-supply.ts'

/**
 * Starts an engine thread while the rest of the program is loaded. This function is not in
 * `app.ts`, because loading that module takes longer than starting the thread. If no run follows, the caller must close
 * the returned supply.
 * @param withTicker whether the load is a rate. Virtual users have no schedule, and need no ticker thread.
 */
export function startAhead(entries: EngineEntries, withTicker: boolean): ThreadSupply {
  const supply = new ThreadSupply(entries)
  supply.startAhead(withTicker)
  return supply
}
