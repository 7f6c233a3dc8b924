// Defines which modules the build joins, so that a run loads a few files before its first request instead of a hundred.
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Rolldown } from 'vite'

/** These modules are not joined. Scripts use some of them, but other tasks must not load the file for scripts. */
const OWN_FILES = ''

/**
 * The modules of each output file. Their static imports are included, unless an earlier file contains them. The ticker
 * thread has its own file, because it shares little with the others and loading theirs would cost it 8 MB. The process
 * for scripts loads in half the time without the files of the command line, so the few modules that both need are in
 * `process-parts`.
 */
const FILES: Record<string, string[]> = {
  'ticker-parts': ['engine/ticker-thread.ts'],
  // The request log uses `decorated`. A thread that executes a script could not load it from `app-parts`.
  'engine-parts': ['engine/engine-thread.ts', 'engine/transport/http1/http1-lane.ts', 'core/decorated.ts'],
  'process-parts': [
    'engine/engine-process.ts',
    '../shared/messages/en/compile.ts',
    '../shared/messages/en/script.ts',
    '../shared/task/thresholds/threshold-parser.ts',
  ],
  'command-parts': ['cli/program.ts', 'cli/commands/run.ts', 'ahead.ts'],
  'app-parts': ['app/app.ts', 'cli/output/progress.ts'],
  [OWN_FILES]: [
    'engine/iteration/iteration-recorder.ts',
    'engine/iteration/socket-lane.ts',
    'engine/threads/thread-log.ts',
    'engine/transport/grpc-lane.ts',
  ],
  'script-parts': [
    'engine/script/call-script.ts',
    'engine/script/preload.ts',
    'engine/initial-users.ts',
    'script/load/read-modules.ts',
  ],
}

const FOR_SCRIPTS = [OWN_FILES, 'script-parts']
const FOR_COMMANDS: (string | undefined)[] = ['command-parts', 'app-parts']

/** A group for the option `codeSplitting` of the bundler. Throws if a module was moved and is not found any more. */
export function startChunks(): Rolldown.CodeSplittingGroup {
  const missing = Object.values(FILES)
    .flat()
    .filter((path) => !existsSync(resolve('src/main', path)))
  if (missing.length > 0)
    throw new Error(`scripts/start-chunks.ts names modules that do not exist: ${missing.join(', ')}`)
  let files: Map<string, string> | null = null
  return { name: (id, graph) => (files ??= assign(graph)).get(id) || null, includeDependenciesRecursively: false }
}

function assign(graph: Rolldown.ChunkingContext): Map<string, string> {
  const files = new Map<string, string>()
  for (const [file, roots] of Object.entries(FILES)) {
    const waiting = roots.map((root) => resolve('src/main', root))
    for (const id of waiting) {
      const module = graph.getModuleInfo(id)
      const isCommon = FOR_SCRIPTS.includes(file) && FOR_COMMANDS.includes(files.get(id))
      if (module === null || (files.has(id) && !isCommon)) continue
      // An entry file stays separate, because importing it would start it.
      if (!module.isEntry) files.set(id, isCommon ? 'process-parts' : file)
      waiting.push(...module.importedIds)
    }
  }
  return files
}
