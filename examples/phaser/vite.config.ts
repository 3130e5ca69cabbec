// Vite runs the world beside the page, and Vitest reads the same config.
import react from '@vitejs/plugin-react';
import { bluemarble } from 'bluemarble/vite';
import { defineConfig } from 'vite';

export default defineConfig({
  // Your players won't sit beside the server, so you play with their ping.
  plugins: [react(), bluemarble({ ping: 150, jitter: 30 })],
  // Phaser alone has 1.4 MB.
  build: { chunkSizeWarningLimit: 2_000 },
});
