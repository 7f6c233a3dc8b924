import { createHash } from 'node:crypto'
import { colourRamp, HEAT_STOPS } from '../../shared/charts/heat-cells.ts'
import type { Language } from '../../shared/messages/message.ts'
import tokens from '../../shared/tokens.css?raw'
import { SHADES } from './page/latency-charts.ts'
import { html, jsonIn, Markup } from './page/markup.ts'
import firstRules from './first-screen.css?raw'
import rules from './report.css?raw'
import stepRules from './step-table.css?raw'
import targetRules from './target.css?raw'

interface DocumentParts {
  language: Language
  title: string
  version: string
  body: Markup
  /** Embedded as JSON, for the script. */
  data: unknown
  script: string
  /** Rules that only this kind of document needs. */
  style?: string
}

/**
 * A single HTML file that needs no network and works in any browser. The content policy allows only this script, so
 * text from a target cannot run as code, even if its escaping failed.
 */
export function htmlDocument({ language, title, version, body, data, script, style = '' }: DocumentParts): string {
  const policy = `default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hashOf(script)}'; base-uri 'none'; form-action 'none'`
  return `<!doctype html>\n${
    html`<html lang="${language}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="generator" content="Stampede ${version}">
<title>${title}</title>
<style>${new Markup(compact(STYLE + style))}</style>
</head>
<body>
${body}
<script type="application/json" id="data">${jsonIn(data)}</script>
<script>${new Markup(script)}</script>
</body>
</html>`.text
  }\n`
}

/** Hash of the script, as browsers compute it from the text between the tags. */
function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('base64')
}

/** Colours and sizes of the product: light by default and in print, dark if the system of the reader is dark. */
const [fonts = '', dark = '', light = ''] = [
  /:root \{([^}]*)\}/,
  /\[data-theme='dark'\] \{([^}]*)\}/,
  /\[data-theme='light'\] \{([^}]*)\}/,
].map((block) => block.exec(tokens)?.[1])

const STYLE = `:root{${fonts}${light}}${shades(light)}@media screen and (prefers-color-scheme:dark){:root{${dark}}${shades(dark)}}${rules}${stepRules}${targetRules}${firstRules}`

/** Without comments and line breaks. */
function compact(css: string): string {
  return css
    .replace(/\/\*.*?\*\//gs, '')
    .replace(/([{;}])\s*\n\s*/g, '$1')
    .replace(/\s*\n\s*/g, ' ')
}

/** The colours of the heat map as CSS classes for SVG. */
function shades(theme: string): string {
  const stops = HEAT_STOPS.map((stop) => new RegExp(`--${stop}:\\s*(#[\\da-f]+)`, 'i').exec(theme)?.[1] ?? '#000')
  return colourRamp(stops, SHADES)
    .map((rgb, i) => `.h${i}{stroke:rgb(${rgb.join(' ')})}`)
    .join('')
}
