// Uses the default theme with our search options.
import type { Theme } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { miniSearch } from '../search.ts';
import './style.css';

export default {
  extends: DefaultTheme,
  enhanceApp({ siteData }) {
    // VitePress sends the configuration's functions to the browser as text, without their imports.
    const search = { provider: 'local', options: { miniSearch } };
    siteData.value = { ...siteData.value, themeConfig: { ...siteData.value.themeConfig, search } };
  },
} satisfies Theme;
