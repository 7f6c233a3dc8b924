import { readFile } from 'node:fs/promises'
import type { ServerResponse } from 'node:http'
import { extname, join, sep } from 'node:path'
import { decodedIfValid } from '../../../shared/if-valid.ts'
import { CONTENT_POLICY } from '../content-policy.ts'

const TYPES: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
}

/**
 * Sends a file of the built console, never one outside its folder. Assets have a hash in their names and can be cached
 * for ever.
 */
export async function sendFile(
  response: ServerResponse,
  folder: string,
  path: string,
  bodyWanted: boolean,
): Promise<void> {
  const content = await read(folder, path.endsWith('/') ? `${path}index.html` : path)
  if (content === null) {
    response.writeHead(404, { 'content-type': 'text/plain; charset=utf-8' }).end('There is no such page.\n')
    return
  }
  response.writeHead(200, {
    'content-type': TYPES[extname(path) || '.html'] ?? 'application/octet-stream',
    'content-length': content.length,
    'cache-control': path.startsWith('/assets/') ? 'public, max-age=31536000, immutable' : 'no-store',
    'content-security-policy': CONTENT_POLICY,
  })
  response.end(bodyWanted ? content : undefined)
}

async function read(folder: string, path: string): Promise<Buffer | null> {
  const name = decodedIfValid(path)
  // URL parsing has already resolved plain `..` segments. Any that remain were encoded to bypass that.
  if (name === null || name.includes('\0') || name.split(/[/\\]/).includes('..')) return null
  const file = join(folder, name)
  return file.startsWith(folder.endsWith(sep) ? folder : folder + sep) ? readFile(file).catch(() => null) : null
}
