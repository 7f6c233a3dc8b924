/** Keeps the same folds open when their markup is replaced, as for another language. */
export function keepingFolds(place: Element, replace: () => void): void {
  const states = Array.from(place.querySelectorAll('details'), ({ open }) => open)
  replace()
  place.querySelectorAll('details').forEach((details, i) => (details.open = states[i] ?? details.open))
}

export function toggleAllFolds(): void {
  const folds = [...document.querySelectorAll<HTMLDetailsElement>('details.fold')]
  const open = folds.some((fold) => !fold.open)
  for (const fold of folds) fold.open = open
}

/** Not every browser opens the folds around the target of a link, and none opens a fold that is the target itself. */
export function openLinkedFolds(): void {
  const reveal = (hash: string): Element | null => {
    const target = document.getElementById(hash.slice(1))
    for (let fold = target?.closest('details'); fold; fold = fold.parentElement?.closest('details')) fold.open = true
    return target
  }
  document.addEventListener('click', ({ target }) => {
    const link = target instanceof Element ? target.closest<HTMLAnchorElement>('a[href^="#"]') : null
    if (link !== null) reveal(link.hash)
  })
  reveal(location.hash)?.scrollIntoView()
}
