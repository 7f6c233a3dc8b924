import { posix } from 'node:path'

/** The virtual folder for the file URLs of a script. It is the same on every machine. */
const FOLDER = 'file:///script/'

/** `import.meta` of a module, which is either a local file or a URL on the web. */
export function importMeta(file: string): { url: string; resolve(path: string): string } {
  const url = file.startsWith('https:') ? file : urlOfFile(file)
  const isLocal = (path: string): boolean => url !== file && !/^(?:\/|\w+:)/.test(path)
  return {
    url,
    resolve: (path) =>
      isLocal(path) ? urlOfFile(posix.join(posix.dirname(file), path || './')) : new URL(path, url).href,
  }
}

function urlOfFile(file: string): string {
  // A plain `../` would lead out of the virtual folder, and the path would be lost.
  return new URL(file.split('/').map(encodeURIComponent).join('/').replaceAll('../', '..%2F'), FOLDER).href
}

/** Converts a URL in the virtual folder back to a file path. Returns null for other URLs. */
export function fileOfUrl(url: string): string | null {
  return url.startsWith(FOLDER) ? posix.normalize(decodeURIComponent(url.slice(FOLDER.length))) : null
}
