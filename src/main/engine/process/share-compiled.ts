import type { CompiledScript } from '../../script/compile/compiled-script.ts'
import { knownCompiled, rememberCompiled, type ScriptTexts } from '../../script/load/compiled-scripts.ts'
import type { RestrictedProcess } from '../../system/restricted-process.ts'

/** Sent in both directions between a node and the process of a script, before any of its code is executed. */
export interface CompiledMessage {
  type: 'compiled'
  compiled: CompiledScript
}

/** Gives a new process the compiled script. If this node does not have it yet, it keeps what the process compiles. */
export function shareCompiled(
  process: RestrictedProcess<CompiledMessage, { type: string }>,
  script: ScriptTexts,
): void {
  const compiled = knownCompiled(script)
  if (compiled !== undefined) return process.send({ type: 'compiled', compiled })
  let isFirst = true
  process.onMessage((report) => {
    // The script could forge any later message.
    if (isFirst && report.type === 'compiled') rememberCompiled(script, (report as CompiledMessage).compiled)
    isFirst = false
  })
}
