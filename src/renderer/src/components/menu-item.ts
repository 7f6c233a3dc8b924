export interface MenuItem {
  label: string
  /** As they are shown. */
  keys?: string
  danger?: boolean
  disabled?: boolean
  /**
   * Set if the action moves the focus. It then runs after the menu has closed, because closing the menu returns the
   * focus to the button.
   */
  focuses?: boolean
  run: () => void
}

export interface Submenu {
  label: string
  disabled?: boolean
  items: readonly MenuItem[]
}
