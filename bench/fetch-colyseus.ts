// Installs Colyseus (MIT) in a temporary folder, which `main.ts` removes. BlueMarble doesn't depend on it.
import { fetchPackages } from './fetch-packages.ts';

export const COLYSEUS = 'Colyseus 0.18';
const PACKAGES = [
  '@colyseus/core@0.18.33',
  '@colyseus/schema@5.0.53',
  '@colyseus/sdk@0.18.11',
  '@colyseus/ws-transport@0.18.4',
  'express@5.3.0',
];

/** Returns the folder. */
export function fetchColyseus(): string {
  return fetchPackages(PACKAGES);
}
