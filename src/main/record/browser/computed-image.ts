import { STATIC_ENDINGS } from '../../imports/formats/har-entries.ts'

/**
 * Whether the application computes this image for each request, as it does for a chart or for a pixel that starts
 * background work. It is then part of the load, unlike a static file.
 * @param type the resource type according to the browser.
 */
export function isComputedImage(type: string, url: URL, status: number, headers: readonly [string, string][]): boolean {
  return (
    /^image$/i.test(type) &&
    (status === 200 || status === 204) &&
    !STATIC_ENDINGS.test(url.pathname) &&
    headers.some(([name, value]) => /^cache-control$/i.test(name) && /no-store/i.test(value)) &&
    // The login page, to which an image was redirected.
    !headers.some(([name, value]) => /^content-type$/i.test(name) && status === 200 && /html/i.test(value))
  )
}
