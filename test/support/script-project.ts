import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { temporaryFolder } from './folder.ts'
import { closing, portOf } from './closing.ts'
import { runCommand } from './command.ts'

/** Writes the files to a new folder, which is removed after the test. */
export function folderWith(files: Record<string, string>): string {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true })
    writeFileSync(join(folder.path, name), text)
  }
  return folder.path
}

/** A project whose scripts can import `visit(path)` from `visit.js`, and the paths that its target has received. */
export async function scriptProject(files: Record<string, string>) {
  const paths: string[] = []
  const server = createServer((request, response) => {
    paths.push(request.url!)
    response.end()
  })
  const target = `http://127.0.0.1:${await portOf(closing(server))}`
  const visit = `import http from 'k6/http'\nexport const visit = (path) => { http.get('${target}/' + path) }`
  const folder = folderWith({ ...files, 'visit.js': visit })
  const dataDir = join(folder, 'data-folder')
  const run = (args: string[], env: Record<string, string> = {}, cwd = '.') =>
    runCommand(['run', ...args, '--allow-saturated'], { dataDir, env, cwd: join(folder, cwd) })
  return { folder, dataDir, paths, target, run }
}
