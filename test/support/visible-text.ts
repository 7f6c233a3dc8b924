const ENTITIES: Record<string, string> = { '&amp;': '&', '&lt;': '<', '&gt;': '>', '&quot;': '"', '&#39;': "'" }

/** What a reader sees of a page with all its folds open, without charts: a line for each block or row of a table. */
export function visibleText(page: string): string {
  return page
    .replace(/<(head|script|style|svg|caption)\b[^]*?<\/\1>|<!--[^]*?-->/g, '')
    .replace(/\s+/g, ' ')
    .replace(/<\/t[dh]>(?!\s*<\/tr>)/g, ' | ')
    .replace(/<\/(?:tr|p|h\d|li|div|summary|section|pre|nav)>/g, '\n')
    .replace(/<[^>]*>/g, ' ')
    .replace(/&(?:amp|lt|gt|quot|#39);/g, (entity) => ENTITIES[entity]!)
    .split('\n')
    .map((line) => line.replace(/ +/g, ' ').trim())
    .filter((line) => line !== '')
    .join('\n')
}
