// With `?url`, Vite gives a file's address in place of its content.
declare module '*?url' {
  const url: string;
  export default url;
}
