import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { brotliDecompressSync } from 'node:zlib'
import { AppError } from '../../../shared/errors.ts'
import { manualUrl, topicOf } from '../../../shared/results/manual-links.ts'
import { listen } from '../../api/http/listen.ts'
import { sendFile } from '../../api/http/static-files.ts'
import { INDEX_FILE, readIndex, type ManualIndex } from '../input/manual-index.ts'
import { findSections, readSections, type Section } from '../input/manual-topic.ts'
import { parsePort } from '../input/port.ts'
import { hasDesktop, openBrowser } from '../output/browser.ts'
import { EXIT } from '../output/exit-codes.ts'
import { firstSignal } from './signals.ts'

export interface DocsFlags {
  print?: boolean
  port?: string
}

const MOST_OTHERS = 5
const EXCERPT_LENGTH = 110

/**
 * `stampede docs`: opens the manual in the browser. In a pipe or without a desktop, it prints the topic.
 * @param screens the folder of the built screens, which contains the manual.
 */
export async function docs(topic: string, { print = false, port }: DocsFlags, screens: URL): Promise<number> {
  const folder = join(fileURLToPath(screens), 'manual')
  const index = (): ManualIndex => readIndex(brotliDecompressSync(readFileSync(join(folder, INDEX_FILE))).toString())
  const found = findSections(readSections(folder), topic.trim() || 'index', index)
  const [section, ...others] = found
  if (section === undefined || section.isFar === true) throw nothingFits(topic, found)
  const canOpen = process.stdout.isTTY && hasDesktop()
  if (print || (port === undefined && !canOpen)) {
    if (others.length > 0) process.stdout.write(`Best match: ${topicOf(section)}\n\n`)
    process.stdout.write(textOf(section) + listOf(others))
    return EXIT.passed
  }
  // Browsers do not execute the modules of the search from files, and cannot read the archive of the desktop app.
  const server = createServer(({ url = '/', method }, response) => {
    const path = /^\/manual(\/[^?]*)/.exec(url)?.[1]
    if (path === undefined) response.writeHead(302, { location: `/${manualUrl()}` }).end()
    else void sendFile(response, folder, path, method !== 'HEAD')
  })
  await listen(server, { host: '127.0.0.1', port: parsePort(port ?? '0', '--port', '7413') })
  const signalled = firstSignal()
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${manualUrl(section)}`
  process.stdout.write(`Manual: ${url}\nPress Ctrl-C to stop. With --print, the text is shown here.\n${listOf(others)}`)
  if (canOpen) await openBrowser(url)
  await signalled
  server.close().closeAllConnections()
  return EXIT.passed
}

function nothingFits(topic: string, found: readonly Section[]): AppError {
  const near = found.slice(0, 3).map(topicOf).join(', ')
  return new AppError('bad-input', `Nothing in the manual fits "${topic}".`, {
    hint: `stampede docs lists its topics.${near && ` These have some of your words: ${near}`}`,
  })
}

/** The Markdown without pictures. Links become the topics that lead there. */
function textOf({ page, text }: Section): string {
  const plain = text
    .replace(/^(?:!\[.*\)|<!--.*-->)\s+/gm, '')
    .replace(
      /\[([^[\]]+)\]\((?=[^)])(?:([\w./-]+)\.md)?(?:#([^)]+))?\)/g,
      (_, label: string, linked: string = page, anchor: string = '') =>
        `${label} (→ ${topicOf({ page: linked, anchor })})`,
    )
  return `${plain.trimEnd()}\n${plain.includes('(→ ') ? '\nTo follow (→ TOPIC), run: stampede docs TOPIC\n' : ''}`
}

function listOf(others: readonly Section[]): string {
  const lines = others.slice(0, MOST_OTHERS).map(({ passage = '', ...section }) => {
    const excerpt = passage.length > EXCERPT_LENGTH ? passage.slice(0, EXCERPT_LENGTH).replace(/ \S*$/, ' …') : passage
    return `  stampede docs ${topicOf(section)}\n${excerpt && `      ${excerpt}\n`}`
  })
  return lines.length === 0 ? '' : `\nSee also:\n${lines.join('')}`
}
