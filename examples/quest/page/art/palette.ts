// The colours of the game. Each material has four tones, so that all art is lit alike.

/** A material's tones: shadow, base, light and highlight. */
export type Ramp = readonly [number, number, number, number];

export const INK = 0x221a2e;
export const WHITE = 0xfffaf0;

export const GRASS: Ramp = [0x3f8049, 0x569c4c, 0x65aa50, 0x8cc75e];
export const LEAF: Ramp = [0x1f4d3f, 0x2d6b45, 0x459048, 0x7dbd56];
export const PINE: Ramp = [0x173b3b, 0x21544a, 0x2f7254, 0x56a063];
export const AUTUMN: Ramp = [0x8a3f33, 0xc2622f, 0xe5933c, 0xf6c860];
export const BLOSSOM: Ramp = [0x94466e, 0xcf6f95, 0xee9fb5, 0xffd6dc];
export const DIRT: Ramp = [0x8d6644, 0xb88e5b, 0xc9a26a, 0xe6cc94];
export const SEA: Ramp = [0x2c68a3, 0x3583b8, 0x52aed0, 0xcdf3f4];
export const COBBLE: Ramp = [0x857a74, 0xa69b8e, 0xb7ac9c, 0xcdc3b0];
export const STONE: Ramp = [0x4b4c66, 0x73748c, 0x9d9db0, 0xcfcdd4];
export const CRYPT: Ramp = [0x2f2b45, 0x4d4966, 0x5b5775, 0x7f7b98];
export const WOOD: Ramp = [0x4a2c27, 0x744630, 0x9c6a3f, 0xc4935a];
export const BONE: Ramp = [0x8f8276, 0xcdbfa5, 0xeadfc5, WHITE];
export const STEEL: Ramp = [0x4f5b78, 0x8696b0, 0xbccbdc, 0xf2f8ff];
export const GOLD: Ramp = [0x9a5a22, 0xdb9a2c, 0xf7cd4b, 0xfff3b0];
export const RED: Ramp = [0x6e2239, 0xb2373f, 0xdf5a4b, 0xff9a76];
export const BLUE: Ramp = [0x28356e, 0x3a59a8, 0x5487d6, 0x93c4f5];
export const TEAL: Ramp = [0x1b4f5c, 0x23807d, 0x3cb39b, 0x9aeccb];
export const VIOLET: Ramp = [0x3a2160, 0x6537a0, 0x9860d4, 0xdcb0ff];
export const LIME: Ramp = [0x2c6e49, 0x4fae52, 0x8fdc62, 0xe0ffb0];
export const COAL: Ramp = [0x1d1a2b, 0x322d47, 0x4b4566, 0x716a91];
export const FIRE: Ramp = [0xc2362b, 0xf47b2a, 0xffc845, 0xfff6c8];

/** Returns the colour as CSS. */
export function css(colour: number, alpha = 1): string {
  return `rgb(${colour >> 16} ${(colour >> 8) & 255} ${colour & 255} / ${alpha})`;
}

/** Blends `share` of the second colour into the first. */
export function mix(from: number, to: number, share: number): number {
  const channel = (shift: number) => Math.round(((from >> shift) & 255) * (1 - share) + ((to >> shift) & 255) * share);
  return (channel(16) << 16) | (channel(8) << 8) | channel(0);
}

/** Returns the tone for a brightness from 0 to 1. */
export function tone(ramp: Ramp, brightness: number): number {
  return ramp[brightness < 0.25 ? 0 : brightness < 0.55 ? 1 : brightness < 0.85 ? 2 : 3];
}
