// The default theme, with captions for code and with Mermaid diagrams.
import mermaidUrl from 'mermaid/dist/mermaid.min.js?url';
import { useData } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { h, onMounted, ref, useId, watch } from 'vue';
import './style.css';

/**
 * Loads Mermaid's own bundle on demand. Bundling its modules would take most of the build's time.
 */
const loadMermaid = () =>
  new Promise((resolve, reject) => {
    const script = document.createElement('script');
    script.src = mermaidUrl;
    script.onload = () => resolve(window.mermaid);
    script.onerror = reject;
    document.head.append(script);
  });

const Diagram = {
  props: ['source'],
  setup(props) {
    const { isDark } = useData();
    const id = useId();
    const svg = ref('');
    async function draw() {
      const mermaid = window.mermaid ?? (await loadMermaid());
      const theme = isDark.value ? 'dark' : 'neutral';
      mermaid.initialize({ startOnLoad: false, theme });
      svg.value = (await mermaid.render(`diagram-${id}-${theme}`, props.source)).svg;
    }
    onMounted(draw);
    watch(isDark, draw);
    return () => h('div', { class: 'diagram', innerHTML: svg.value });
  },
};

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => app.component('Diagram', Diagram),
};
