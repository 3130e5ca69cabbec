// Vite runs the world beside the page, and Vitest reads the same config.
import { bluemarble } from 'bluemarble/vite';
import { defineConfig } from 'vite';

export default defineConfig({
  // Your players won't sit beside the server, so you play with their ping.
  plugins: [bluemarble({ ping: 150, jitter: 30 })],
  // Rapier alone has 4.3 MB.
  build: { chunkSizeWarningLimit: 6_000 },
});
