import { msg } from '../../../shared/messages/en/imports.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'
import { refusal, shorten, type ImportNotes, type ImportOptions } from '../common/notes.ts'

const NOWHERE = 'http://127.0.0.1:8080'

/** Decides where the operations of a document are sent. */
export class Servers {
  readonly #servers: Server[]
  readonly #wanted: string | undefined
  readonly #location: string | undefined
  readonly #notes: ImportNotes

  /** Throws AppError `bad-input` if the document has no server with the wanted name. */
  constructor(root: Foreign, { server, location }: ImportOptions, notes: ImportNotes) {
    this.#servers = serversOf(root)
    this.#wanted = wantedServer(server, this.#servers)
    this.#location = location
    this.#notes = notes
    const pathOf = (url = ''): string => URL.parse(url, NOWHERE)?.pathname.replace(/\/+$/, '') ?? ''
    const path = pathOf(this.urls[0])
    if (server !== undefined && server === this.#wanted && pathOf(server) === '' && path !== '')
      notes.skip(path, 'base-path', { server: `${URL.parse(server)?.origin}${path}` })
  }

  get urls(): string[] {
    return this.#servers.map(({ url }) => url)
  }

  /**
   * The complete base URL without a slash at the end. If the host is unknown, a local one is used and that is reported.
   * @param holders the operation and its path item, which may have servers of their own.
   */
  baseUrl(...holders: Foreign[]): string {
    const written = this.#wanted ?? [...holders.flatMap(serversOf), ...this.#servers][0]?.url ?? ''
    const url = written.replace(/\/+$/, '')
    if (/^https?:\/\/[^/]/i.test(url)) return url
    const located = this.#location === undefined ? null : URL.parse(written || '/', this.#location)
    if (located !== null && /^https?:$/.test(located.protocol)) return located.href.replace(/\/+$/, '')
    if (/^\/\/[^/]/.test(url)) return `https:${url}`
    this.#notes.skip(url === '' ? 'servers' : url, 'no-host', { server: NOWHERE })
    return `${NOWHERE}${url === '' || url.startsWith('/') ? url : `/${url}`}`
  }
}

interface Server {
  url: string
  description: string
}

/** Base URLs of a document, with the default values of their variables. */
function serversOf(holder: Foreign): Server[] {
  return list(holder['servers'])
    .map(record)
    .map((server) => ({
      url: filled(text(server['url']) ?? '', record(server['variables'])),
      description: text(server['description']) ?? '',
    }))
}

function filled(url: string, variables: Foreign): string {
  return url.replace(/\{([^{}]{1,100})\}/g, (_, name: string) => {
    const variable = record(Object.hasOwn(variables, name) ? variables[name] : undefined)
    return text(variable['default']) ?? text(list(variable['enum'])[0]) ?? name
  })
}

/**
 * Resolves the server that the user asked for: a full URL, or part of the URL or description of one of the document's
 * servers. Throws AppError `bad-input`.
 */
function wantedServer(wanted: string | undefined, servers: readonly Server[]): string | undefined {
  if (wanted === undefined || /^https?:\/\//i.test(wanted)) return wanted
  const name = wanted.toLowerCase()
  const found =
    servers.find(({ description }) => description.toLowerCase() === name) ??
    servers.find(({ description }) => description.toLowerCase().startsWith(name)) ??
    servers.find(({ url }) => url.toLowerCase().includes(name)) ??
    servers.find(({ url, description }) => `${url} ${description}`.toLowerCase().includes(name))
  if (found !== undefined) return found.url
  throw refusal(
    msg('openapi.serverUnknown', { server: shorten(wanted) }),
    servers.length === 0
      ? msg('openapi.serverExample')
      : msg('openapi.servers', {
          servers: servers
            .slice(0, 8)
            .map(({ url }) => shorten(url))
            .join(', '),
        }),
    'server',
  )
}
