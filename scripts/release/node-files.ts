import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { basename, dirname, join, normalize } from 'node:path'

export interface NodeFiles {
  program: string
  /** Shared libraries that were installed with it. The official build has none. */
  libraries: string[]
  /** Paths of the licences, by the name under which they are packed. */
  licenses: Record<string, string>
}

/** The files that a copy of this Node needs. Throws for the Node of a distribution, which needs its other packages. */
export function filesOfNode(node: string): NodeFiles {
  const program = realpathSync(node)
  const prefix = dirname(dirname(program))
  if (existsSync(join(prefix, 'LICENSE')))
    return { program, libraries: [], licenses: { 'node.txt': join(prefix, 'LICENSE') } }
  if (!existsSync(join(prefix, 'conda-meta')))
    throw new Error(`${program} cannot be packed. Start the build with a Node from nodejs.org or conda-forge.`)
  const linked = [...execFileSync('ldd', [program], { encoding: 'utf8' }).matchAll(/=> (\/.*) \(0x/g)]
  const libraries = linked.map(([, path]) => normalize(path!)).filter((path) => path.startsWith(`${prefix}/`))
  return { program, libraries, licenses: condaLicenses(prefix) }
}

/** Conda keeps the licences of its packages in its cache, and not with the installed files. */
function condaLicenses(prefix: string): Record<string, string> {
  const records = readdirSync(join(prefix, 'conda-meta')).filter((name) => name.endsWith('.json'))
  const folders = records.map((name): [string, string] => {
    const record = JSON.parse(readFileSync(join(prefix, 'conda-meta', name), 'utf8')) as Record<string, string>
    return [basename(name, '.json'), join(record['extracted_package_dir'] ?? prefix, 'info', 'licenses')]
  })
  folders.push(['gcc', join(prefix, 'share', 'licenses')])
  return Object.fromEntries(folders.filter(([, path]) => existsSync(path)))
}
