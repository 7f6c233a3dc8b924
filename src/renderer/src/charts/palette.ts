/** Returns the current value of a colour in tokens.css, because a canvas cannot use CSS custom properties. */
export type Palette = (token: string) => string

/** Paints a canvas. The width and height are CSS px. */
export type Painter = (ctx: CanvasRenderingContext2D, palette: Palette, width: number, height: number) => void

export function readPalette(element: Element): Palette {
  const style = getComputedStyle(element)
  const known = new Map<string, string>()
  return (token) => {
    return known.getOrInsertComputed(token, () => style.getPropertyValue(`--${token}`).trim())
  }
}

/** Adds an opacity from 0 to 1 to a hex colour. */
export function withAlpha(hex: string, alpha: number): string {
  return `${hex}${Math.round(alpha * 255)
    .toString(16)
    .padStart(2, '0')}`
}
