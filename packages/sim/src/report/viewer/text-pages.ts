/**
 * Keeps the pages of text, such as Losses, while another tab is shown. A reader who returns to one
 * finds the same place and the same focus.
 */

interface TextPage {
  readonly element: HTMLElement;
  scrollTop: number;
  /** The page itself at first, so that the arrow keys scroll it. */
  focused: HTMLElement;
}

export class TextPages {
  readonly #pages = new Map<string, TextPage>();
  #shown: TextPage | null = null;

  /** Makes the page with this key the only child of `parent`. */
  show(parent: HTMLElement, key: string, create: () => HTMLElement): void {
    const page = this.#pages.get(key) ?? createPage(create());
    this.#pages.set(key, page);
    this.#shown = page;
    parent.replaceChildren(page.element);
    page.element.scrollTop = page.scrollTop;
    // A picker keeps the focus, since the arrow keys step through its options.
    if (!(document.activeElement instanceof HTMLSelectElement))
      page.focused.focus({ preventScroll: true });
  }

  /** Call it before the shown page is removed, which resets its scroll position. */
  leave(): void {
    if (this.#shown !== null) this.#shown.scrollTop = this.#shown.element.scrollTop;
    this.#shown = null;
  }
}

function createPage(element: HTMLElement): TextPage {
  const page = { element, scrollTop: 0, focused: element };
  element.tabIndex = 0;
  element.addEventListener('focusin', ({ target }) => {
    if (target instanceof HTMLElement) page.focused = target;
  });
  return page;
}
