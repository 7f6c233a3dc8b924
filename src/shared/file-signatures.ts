/** Recognizes binary files by their first bytes. */

export function isGzip([first, second]: Uint8Array): boolean {
  return first === 0x1f && second === 0x8b
}

/** Also true for .xlsx and .ods files, which are zip archives. */
export function isZip([first, second, third]: Uint8Array): boolean {
  return first === 0x50 && second === 0x4b && third === 3
}

/** Whether a file is compressed with gzip or zip. */
export function isPacked(bytes: Uint8Array): boolean {
  return isGzip(bytes) || isZip(bytes)
}

export function isWorkbookOrArchive(bytes: Uint8Array): boolean {
  return isPacked(bytes) || isXls(bytes)
}

function isXls([first, second, third, fourth]: Uint8Array): boolean {
  return first === 0xd0 && second === 0xcf && third === 0x11 && fourth === 0xe0
}
