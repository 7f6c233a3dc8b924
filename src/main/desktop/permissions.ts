import { app, type Certificate, type WebContents } from 'electron'
import { MANUAL_URL } from './manual.ts'
import { isOurPage } from './page.ts'

/** What pages may use of the user's machine: devices, the location, the clipboard, and client certificates. */

/** Resolves with the certificate that the user sends to `host`, if any. */
export type ChooseCertificate = (host: string, certificates: Certificate[]) => Promise<Certificate | undefined>

const choosers = new WeakMap<WebContents, ChooseCertificate>()

/**
 * Denies all pages of all sessions whatever {@link isGranted} does not list, and sends no client certificate that the
 * user has not chosen. Electron would grant everything, and send the first certificate that fits. Call this before the app
 * is ready.
 */
export function restrictPermissions(): void {
  app.on('session-created', (created) => {
    created.setPermissionRequestHandler((_contents, permission, answer, details) =>
      answer(isGranted(permission, details)),
    )
    // Many features only check, and never request.
    created.setPermissionCheckHandler((_contents, permission, _origin, details) => isGranted(permission, details))
  })
  app.on('select-client-certificate', (event, contents, host, certificates, answer) => {
    event.preventDefault()
    const choose = contents && choosers.get(contents)
    if (choose) void choose(host, certificates).then((chosen) => (chosen ? answer(chosen) : answer()))
    else answer()
  })
}

/** Lets the user choose a certificate when a server asks this page for one. */
export function offerCertificates(contents: WebContents, choose: ChooseCertificate): void {
  choosers.set(contents, choose)
}

interface Asked {
  requestingUrl?: string
  fileAccessType?: string
  isDirectory?: boolean
}

function isGranted(permission: string, { requestingUrl = '', fileAccessType, isDirectory }: Asked): boolean {
  switch (permission) {
    case 'clipboard-read':
      return isOurPage(requestingUrl)
    case 'clipboard-sanitized-write':
      return isOurPage(requestingUrl) || requestingUrl.startsWith(MANUAL_URL)
    // A page can only ask this for a file that the user has chosen or dropped there, as for an upload.
    case 'fileSystem':
      return fileAccessType === 'readable' && isDirectory === false
    default:
      return false
  }
}
