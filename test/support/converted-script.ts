import { writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** What the script of {@link writeConvertedScript} logs. */
export const CONVERTED_LOG = 'converted: POST /cart'

/** Writes a script with the three kinds of TypeScript for which code must be generated. Returns its path. */
export function writeConvertedScript(folder: string): string {
  const path = join(folder, 'script.ts')
  writeFileSync(
    path,
    `enum Method { Post = 'POST' }
    namespace Paths { export const cart = '/cart' }
    class Call { constructor(readonly method: Method, readonly path: string) {} }
    export default function (): void {
      const { method, path } = new Call(Method.Post, Paths.cart)
      console.log(\`converted: \${method} \${path}\`)
    }`,
  )
  return path
}
