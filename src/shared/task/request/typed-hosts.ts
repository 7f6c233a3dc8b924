import { urlHost } from './url-host.ts'

/**
 * The entries for the allowed hosts in a typed text, or null if a part of it is none. It can list names, addresses, URLs,
 * `*.example.com` and `*`: `https://Api.Example.com/x` and `api.example.com:8080` both give `api.example.com`.
 */
export function typedHosts(text: string): string[] | null {
  // A comma in the path of a URL belongs to it, unless a space or another URL follows.
  const hosts = text
    .split(/[,;，](?=\s|\w+:\/\/)/)
    .flatMap((part) => /^(?:[a-z][a-z\d+.-]*:\/\/)?([^/?#]*)/i.exec(part.trim())![1]!.split(/[,;，]/))
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .map(entryOf)
  return hosts.length > 0 && hosts.every((host) => host !== null) ? [...new Set(hosts)] : null
}

/** The wildcard is kept away from `URL`, because Chromium writes it as `%2A`. */
function entryOf(written: string): string | null {
  if (written === '*') return written
  const wildcard = written.startsWith('*.') ? '*.' : ''
  const name = written.slice(wildcard.length)
  const url = /[\s*%]/.test(name) ? null : (URL.parse(`http://${name}`) ?? URL.parse(`http://[${name}]`))
  return url && wildcard + urlHost(url)
}
