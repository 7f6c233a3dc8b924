/**
 * The Content Security Policy of the screens, in the console and in the desktop app. `renderer/index.html` repeats it in
 * a meta tag. Inline styles are allowed, because charts and menus are positioned by style attributes.
 */
export const CONTENT_POLICY =
  "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
