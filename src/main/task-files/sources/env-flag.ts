import { existsSync } from 'node:fs'
import { isFolderPath, readSource } from './import-source.ts'

/** What `--env` means for the file of another tool. */
export interface GivenEnvironments {
  values: ReadonlyMap<string, string>
  /** Of an environment in the imported file, or in the folder of its collection. */
  name: string | undefined
  /** The files with variables, and their texts. */
  paths: string[]
  files: string[]
  /** An environment that only the reader of its collection understands. */
  ownFile: { path: string; text: string } | undefined
}

/** A collection can give a variable almost any name, such as `1` or `First Name`. */
const PAIR = /^([^=\\/]+)=([^]*)$/
const LIKE_PATH = /[\\/]|\.(?:json|ya?ml|bru)$/i

/** Throws AppError `bad-input` for a file that cannot be read. */
export async function givenEnvironments(env: readonly string[]): Promise<GivenEnvironments> {
  const others = env.filter((one) => !isPair(one))
  const name = others.find((one) => !LIKE_PATH.test(one) && !isFile(one))
  const own = others.find((one) =>
    /\.bru$|(?:^|[\\/])environments[\\/][^\\/]+(?<!\.environment|\.globals)\.yml$/i.test(one),
  )
  const paths = others.filter((one) => one !== name && one !== own)
  return {
    values: givenValues(env),
    name,
    paths,
    files: await Promise.all(paths.map(variablesText)),
    ownFile: own === undefined ? undefined : { path: own, text: await readSource(own) },
  }
}

/** The values of `--env NAME=value`. */
export function givenValues(env: readonly string[] = []): ReadonlyMap<string, string> {
  return new Map(env.filter(isPair).map((one) => PAIR.exec(one)!.slice(1) as [string, string]))
}

function isPair(given: string): boolean {
  return PAIR.test(given) && !isFile(given)
}

function isFile(given: string): boolean {
  return existsSync(given) && !isFolderPath(given)
}

/** Postman's YAML files become the JSON that it exports. */
async function variablesText(path: string): Promise<string> {
  const text = await readSource(path)
  if (!/\.(?:environment|globals)\.ya?ml$/i.test(path)) return text
  return (await import('../../imports/collections/postman-yaml/workspace.ts')).exportedVariables(text, path)
}
