import type { DevTools } from './browser/devtools.ts'
import { Recorder } from './browser/recorder.ts'

/** A browser in which a site is recorded. */
export interface RecordedBrowser extends DevTools {
  /** Resolves when the user has closed it. */
  readonly closed: Promise<void>
  /** Resolves when the user has pressed Stop in its toolbar. */
  readonly stopped?: Promise<void>
  /** Shows in its toolbar how many steps have been recorded. */
  showSteps?(count: number): void
  close(): Promise<void>
}

export interface RecordOptions<B extends RecordedBrowser> {
  url: string
  /** Opens a browser for this recording alone. */
  open: () => Promise<B>
  /** Ends the recording when it settles. Closing the browser or reaching the request limit also ends it. */
  until: Promise<unknown>
  /** Called when the browser is open. */
  opened: (browser: B, recorder: Recorder) => void
}

/**
 * Opens a site in a browser and records it while somebody uses it. Returns a HAR document. Throws AppError
 * `cannot-start` if the browser or the site cannot be opened.
 */
export async function recordSite<B extends RecordedBrowser>({
  url,
  open,
  until,
  opened,
}: RecordOptions<B>): Promise<object> {
  const browser = await open()
  try {
    const recorder = new Recorder(browser)
    const ended = Promise.race([until, browser.closed, browser.stopped ?? browser.closed, recorder.full])
    await Promise.race([ended, recorder.start()])
    opened(browser, recorder)
    await Promise.race([ended, recorder.open(url)])
    await ended
    return await recorder.finish()
  } finally {
    await browser.close()
  }
}
