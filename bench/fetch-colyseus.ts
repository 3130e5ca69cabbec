// Installs Colyseus (MIT) in a temporary folder, which `main.ts` removes. BlueMarble doesn't depend on it.
import { fetchPackages } from './fetch-packages.ts';

export const COLYSEUS = 'Colyseus 0.18';
const PACKAGES = [
  '@colyseus/core@0.18.17',
  '@colyseus/schema@5.0.34',
  '@colyseus/sdk@0.18.4',
  '@colyseus/ws-transport@0.18.4',
  'express@5.2.1',
];

/** Returns the folder. */
export function fetchColyseus(): string {
  return fetchPackages(PACKAGES);
}
