import { existsSync, openAsBlob, realpathSync, statSync } from 'node:fs'
import { readFile, realpath, stat } from 'node:fs/promises'
import { basename, dirname, isAbsolute, relative, resolve, sep } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { AppError } from '../../../shared/errors.ts'
import { textOfFile } from '../../../shared/imports/file-text.ts'
import { decodeText } from '../../../shared/text-encoding.ts'
import { maskUrl } from '../../../shared/task/masking.ts'
import { isPacked } from '../../../shared/file-signatures.ts'
import { onlyWorkload } from '../../../shared/task/workload.ts'
import { describeSocketError } from '../../engine/transport/common/failure.ts'
import type { loneUser } from '../../engine/try/lone-user.ts'
import { utf8Converter } from '../../content/decode-text.ts'
import type { Line, ReadCode, ReadPart } from '../../imports/common/notes.ts'
import { fetchFromWeb } from '../../system/fetch-from-web.ts'
import { MAX_OF_RECORDING, readNamed, unreadableFileReason } from './named-files.ts'

/** Reads the input of an import (a file, standard input or a URL), and files that an OpenAPI document refers to. */

const DOWNLOAD_TIMEOUT_MS = 60_000
const MAX_REDIRECTS = 5
const MAX_DOWNLOADED_BYTES = 32 * 2 ** 20

export function isUrl(source: string): boolean {
  return /^https?:\/\//i.test(source)
}

export function isFolderPath(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory()
}

/** The place on the disk around which the files of a collection lie. A URL, standard input and a pipe have none. */
export function placeOf(source: string): { path: string; isFolder: boolean } | undefined {
  const isFolder = isFolderPath(source)
  return source !== '-' && existsSync(source) && (isFolder || statSync(source).isFile())
    ? { path: source, isFolder }
    : undefined
}

/** Reads a file, which may be compressed. Throws AppError `bad-input`. @param source its path, or `-`. */
export async function readSource(source: string): Promise<string> {
  if (source === '-') return textOfFile(new Blob([await buffer(process.stdin)]), 'Standard input')
  return textOfFile(await blobOf(source), basename(source), MAX_OF_RECORDING)
}

/** Opens a file as a Blob. A pipe, as in `import <(command)`, is buffered: it has no size and can be read only once. */
async function blobOf(path: string): Promise<Blob> {
  try {
    return (await stat(path)).isFile() ? await openAsBlob(path) : new Blob([await readFile(path)])
  } catch (cause) {
    throw new AppError('bad-input', `Cannot read ${path}: ${unreadableFileReason(cause)}.`, {
      hint: 'Check the path. To read standard input, write - instead.',
      cause,
    })
  }
}

/** A download has failed in a way that a login, or accepting any certificate, may get past. */
export class NoAccessError extends AppError {}

/** Its message can follow "Cannot download URL:". */
type DownloadError = Error & { isDenied?: boolean }

/** Throws AppError `bad-input`. */
export async function downloadSource(url: string, headers: Record<string, string> = {}): Promise<string> {
  const text = await download(url, headers).catch((cause: DownloadError) => {
    throw new (cause.isDenied === true ? NoAccessError : AppError)(
      'bad-input',
      `Cannot download ${maskUrl(url)}: ${cause.message}.`,
      {
        hint: 'Check the URL. For a description behind a login, add --user NAME or -H "Authorization: …"; for a server with its own certificate, -k.',
      },
    )
  })
  if (!/^\s*<(?:!doctype html|html)\b/i.test(text)) return text
  throw new NoAccessError('bad-input', `${maskUrl(url)} is a web page.`, {
    hint: 'Give the URL of the OpenAPI document itself. It often ends with /openapi.json, /v3/api-docs or /swagger.json.',
  })
}

/** The engine is loaded only if the import sends something. */
export function lineToServer(settings: Omit<Line, 'send'>): Line {
  let user: ReturnType<typeof loneUser> | undefined
  const send: Line['send'] = async (task) => {
    user ??= (await import('../../engine/try/lone-user.ts')).loneUser(MAX_DOWNLOADED_BYTES)
    return user(onlyWorkload(task))
  }
  return { ...settings, send }
}

/** Throws a {@link DownloadError}. */
async function download(url: string, sent: Record<string, string>): Promise<string> {
  try {
    return await fetchedText(url, sent)
  } catch (error) {
    const reason = ((error as Error).cause ?? error) as NodeJS.ErrnoException & DownloadError
    const isDenied = reason.isDenied ?? describeSocketError(reason, true).kind === 'tls'
    const message = (reason.message || String(reason.code)).replace(/\.$/, '')
    throw Object.assign(new Error(message, { cause: error }), { isDenied })
  }
}

async function fetchedText(url: string, sent: Record<string, string>, redirects = 0): Promise<string> {
  const { username, password } = URL.parse(url) ?? {}
  // Refuse a URL with a login before fetch() does, because the error of fetch() would show the password.
  if (username !== '' || password !== '') throw new Error('the URL is invalid or contains a login')
  const { ok, status, headers, body } = await fetchFromWeb(url, {
    headers: sent,
    // A redirect would take a key to another server.
    redirect: Object.keys(sent).length > 0 ? 'manual' : 'follow',
    signal: AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS),
  })
  const next = URL.parse(headers.get('location') ?? '', url)
  if (status >= 300 && status < 400 && next?.origin === new URL(url).origin && redirects < MAX_REDIRECTS)
    return fetchedText(next.href, sent, redirects + 1)
  const chunks: Uint8Array<ArrayBuffer>[] = []
  let size = 0
  for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array<ArrayBuffer>>) {
    if ((size += chunk.length) > MAX_DOWNLOADED_BYTES) throw new Error('it is larger than 32 MiB')
    chunks.push(chunk)
  }
  const isDenied = status < 400 || status === 401 || status === 403
  if (!ok) throw Object.assign(new Error(`the server responds with ${status}`), { isDenied })
  const bytes = Buffer.concat(chunks)
  const text = isPacked(bytes) ? bytes : utf8Converter(headers.get('content-type') ?? '')(bytes)
  return textOfFile(new Blob([text as BlobPart]), 'The response')
}

/**
 * Returns a reader for the files that an OpenAPI document refers to. Their content can end up in requests, so a document
 * from somebody else must not be able to read just any file. A downloaded document may read only from its own server. A
 * local one may read JSON and YAML files below its folder or the current folder, unless they are hidden.
 */
export function referencedFileReader(source: string, current = '.', headers: Record<string, string> = {}): ReadPart {
  if (isUrl(source))
    return async (path) => {
      const url = new URL(path, source)
      if (url.origin !== new URL(source).origin) throw new Error('it is on another server')
      return download(url.href, headers)
    }
  return async (path) => {
    const file = await realpath(resolve(dirname(source), path.replaceAll('%20', ' '))).catch((cause: unknown) => {
      throw new Error(unreadableFileReason(cause), { cause })
    })
    const folders = await Promise.all([dirname(source), current].map((folder) => realpath(folder)))
    if (!folders.some((folder) => isVisibleIn(folder, file)))
      throw new Error('it is hidden, or outside the folder of the document and the current folder')
    if (!/\.(?:json|ya?ml)$/i.test(file)) throw new Error('it is neither JSON nor YAML')
    return readSource(file)
  }
}

/**
 * Returns a reader for the code that a local file names, with the same limits: scripts and JSON below its folder or the
 * current folder, unless they are hidden.
 * @param sources the files that may have named it. The first folder that has the file is used.
 */
export function codeFileReader(sources: readonly string[], current = '.'): ReadCode {
  const folders = sources.map((source) => dirname(source))
  return (path) => {
    const isFile = (one: string): boolean => existsSync(one) && statSync(one).isFile()
    const found = folders.map((folder) => resolve(folder, path)).find(isFile)
    if (found === undefined) return null
    const file = realpathSync(found)
    if (![...folders, current].some((folder) => isVisibleIn(realpathSync(folder), file)))
      throw new Error(`${path} is hidden, or outside the folder of the script and the current folder`)
    if (!/\.(?:[cm]?[jt]s|json)$/i.test(file)) throw new Error(`${path} is neither a script nor JSON`)
    return decodeText(readNamed(file), path)
  }
}

function isVisibleIn(folder: string, file: string): boolean {
  const path = relative(folder, file)
  return !isAbsolute(path) && !path.split(sep).some((name) => name.startsWith('.'))
}
