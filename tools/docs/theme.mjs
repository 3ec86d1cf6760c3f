import { MarkdownTheme } from 'typedoc-plugin-markdown';
export class CompactTheme extends MarkdownTheme {}
