import { writeFile } from 'node:fs/promises'
import { basename, isAbsolute, relative, resolve, sep } from 'node:path'
import { realPathOf, realTargetOf } from '../../system/real-paths.ts'

/** File types that `handleSummary()` may write. An untrusted script must not write programs or their settings. */
const RESULT = /\.(?:html?|json|jsonl|ndjson|txt|log|xml|csv|md|svg)$/i
const SETTINGS =
  /^(?:package|npm-shrinkwrap|composer|tsconfig|jsconfig|deno|bower|lerna|nx|turbo|vercel|firebase)\b.*\.json$/i

/**
 * Writes the result of `handleSummary()`, whose keys are file paths, `stdout` or `stderr`. Returns the text for stdout.
 * @param folder base of the paths. The script may only write into this folder and into `project`.
 * @param scrub masks secrets in error messages.
 */
export async function writeScriptSummary(
  texts: Record<string, unknown>,
  folder = process.cwd(),
  scrub = (text: string): string => text,
  project: string | null = null,
): Promise<string> {
  const { stdout, stderr, ...files } = texts
  if (stderr !== undefined) process.stderr.write(contentOf(stderr))
  for (const [path, content] of Object.entries(files)) {
    const target = allowedTarget(resolve(folder, path), [folder, project ?? folder])
    const problem =
      target === null
        ? 'handleSummary() may only write results, such as summary.json or report.html, to the current folder and to its project, also through a link'
        : await writeFile(target, contentOf(content)).then(
            () => null,
            (error: Error) => error.message,
          )
    if (problem !== null) process.stderr.write(scrub(`cannot write ${path}: ${problem}\n`))
  }
  return stdout === undefined ? '' : contentOf(stdout).toString()
}

/** Returns the real path, if it is allowed. It decides, because a cloned project can bring links to anywhere. */
function allowedTarget(path: string, folders: readonly string[]): string | null {
  const real = realTargetOf(path)
  return real !== null && folders.some((folder) => isAllowed(real, realPathOf(folder))) ? real : null
}

function isAllowed(path: string, folder: string): boolean {
  const way = relative(folder, path)
  const isVisible = !isAbsolute(way) && way.split(sep).every((part) => !part.startsWith('.'))
  return isVisible && RESULT.test(way) && !SETTINGS.test(basename(way))
}

function contentOf(value: unknown): string | Uint8Array {
  if (value instanceof ArrayBuffer) return new Uint8Array(value)
  return value instanceof Uint8Array ? value : typeof value === 'string' ? value : JSON.stringify(value)
}
