// The browser's WebSocket and localStorage for Unity's WebGL builds. `BrowserSocket.cs` and `BrowserStore.cs` call it, and nothing here calls C#.
//
// Unity accepts only ES5. Emscripten copies each function as text, so they share state only through `$BlueMarbleSockets`.
// Invariants: no function throws, and none keeps a view of the heap, which is replaced when it grows.
mergeInto(LibraryManager.library, {
  $BlueMarbleSockets: {
    // The tag of a message is its `SocketMessageKind`, or the close code.
    OPENED: 1,
    TEXT: 2,
    BINARY: 3,
    BROKEN: 1006,
    // A browser can't stop reading while a hidden tab doesn't pump. Beyond this the socket closes, and the client resumes later.
    // Several of the longest answers fit, so a game that pumps doesn't reach it.
    UNREAD_BYTES_MAX: 4194304,
    // What each message counts beside its bytes. It bounds the number of small messages.
    OVERHEAD_BYTES: 128,
    sockets: {},
    latest: 0,

    add: function (socket, tag, bytes) {
      var message = { tag: tag, bytes: bytes, next: null };
      if (socket.first) socket.last.next = message;
      else socket.first = message;
      socket.last = message;
      socket.unreadBytes += BlueMarbleSockets.OVERHEAD_BYTES + bytes.length;
    },

    // Messages that have arrived stay readable: they may answer commands.
    end: function (socket, code, why) {
      var web = socket.web;
      socket.web = null;
      BlueMarbleSockets.add(socket, code, socket.encoder.encode(why));
      if (!web) return;
      web.onopen = web.onerror = web.onmessage = web.onclose = null;
      web.close(1000);
    },

    // A copy, because `send` and `decode` refuse the shared heap of a build with threads. Pointers above 2 GiB arrive negative.
    read: function (pointer, length) {
      return HEAPU8.slice(pointer >>> 0, (pointer >>> 0) + length);
    }
  },

  // The array begins with a name. Its stored text replaces it, if there is room. Returns that text's length.
  BlueMarbleLoad__deps: ['$BlueMarbleSockets'],
  BlueMarbleLoad: function (bytes, nameLength, room) {
    try {
      var text = new TextEncoder().encode(localStorage.getItem(new TextDecoder().decode(BlueMarbleSockets.read(bytes, nameLength))) || '');
      if (text.length <= room) HEAPU8.set(text, bytes >>> 0);
      return text.length;
    } catch (error) {
      // A browser may deny storage to a game in a frame.
      return 0;
    }
  },

  // The array has a name, a line end and the text.
  BlueMarbleStore__deps: ['$BlueMarbleSockets'],
  BlueMarbleStore: function (bytes, length) {
    var lines = new TextDecoder().decode(BlueMarbleSockets.read(bytes, length)).split('\n');
    try {
      localStorage.setItem(lines[0], lines.slice(1).join('\n'));
    } catch (error) {
      console.warn('BlueMarble: the browser refused localStorage, so only a build at this path remembers the player.');
    }
  },

  // Returns the socket's number.
  BlueMarbleOpen__deps: ['$BlueMarbleSockets'],
  BlueMarbleOpen: function (address, length) {
    var socket = { web: null, first: null, last: null, unreadBytes: 0, encoder: new TextEncoder(), decoder: new TextDecoder() };
    BlueMarbleSockets.sockets[++BlueMarbleSockets.latest] = socket;
    try {
      socket.web = new WebSocket(socket.decoder.decode(BlueMarbleSockets.read(address, length)));
    } catch (error) {
      // Such as `ws:` on a page that came by `https:`.
      BlueMarbleSockets.end(socket, BlueMarbleSockets.BROKEN, String(error.message));
      return BlueMarbleSockets.latest;
    }
    socket.web.binaryType = 'arraybuffer';
    // If the page's Content Security Policy blocks the address, Chromium reports an error and no close.
    socket.web.onerror = function () {
      BlueMarbleSockets.end(socket, BlueMarbleSockets.BROKEN, "The browser couldn't connect. Its console says why.");
    };
    socket.web.onopen = function () {
      // From now on a close follows each error, and has the code.
      socket.web.onerror = null;
      BlueMarbleSockets.add(socket, BlueMarbleSockets.OPENED, new Uint8Array(0));
    };
    socket.web.onmessage = function (event) {
      var isFull = socket.unreadBytes > BlueMarbleSockets.UNREAD_BYTES_MAX;
      if (isFull) BlueMarbleSockets.end(socket, BlueMarbleSockets.BROKEN, "The game didn't pump for too long.");
      else if (typeof event.data === 'string') BlueMarbleSockets.add(socket, BlueMarbleSockets.TEXT, socket.encoder.encode(event.data));
      else BlueMarbleSockets.add(socket, BlueMarbleSockets.BINARY, new Uint8Array(event.data));
    };
    socket.web.onclose = function (event) {
      BlueMarbleSockets.end(socket, event.code, event.code === BlueMarbleSockets.BROKEN ? 'The connection broke.' : event.reason);
    };
    return BlueMarbleSockets.latest;
  },

  // Does nothing unless the connection is open. The client sends only after it has read `Opened`.
  BlueMarbleSend__deps: ['$BlueMarbleSockets'],
  BlueMarbleSend: function (number, kind, bytes, length) {
    var socket = BlueMarbleSockets.sockets[number];
    if (!socket || !socket.web || socket.web.readyState !== WebSocket.OPEN) return;
    var copy = BlueMarbleSockets.read(bytes, length);
    socket.web.send(kind === BlueMarbleSockets.TEXT ? socket.decoder.decode(copy) : copy);
  },

  BlueMarbleBufferedBytes__deps: ['$BlueMarbleSockets'],
  BlueMarbleBufferedBytes: function (number) {
    var socket = BlueMarbleSockets.sockets[number];
    return socket && socket.web ? socket.web.bufferedAmount : 0;
  },

  // The length of the oldest message, or -1 if there is none.
  BlueMarbleNextLength__deps: ['$BlueMarbleSockets'],
  BlueMarbleNextLength: function (number) {
    var socket = BlueMarbleSockets.sockets[number];
    return socket && socket.first ? socket.first.bytes.length : -1;
  },

  // Copies the oldest message into an array of at least its length. Returns its tag, or 0 if there is none.
  BlueMarbleTake__deps: ['$BlueMarbleSockets'],
  BlueMarbleTake: function (number, into) {
    var socket = BlueMarbleSockets.sockets[number];
    var message = socket && socket.first;
    if (!message) return 0;
    socket.first = message.next;
    socket.unreadBytes -= BlueMarbleSockets.OVERHEAD_BYTES + message.bytes.length;
    HEAPU8.set(message.bytes, into >>> 0);
    return message.tag;
  },

  BlueMarbleClose__deps: ['$BlueMarbleSockets'],
  BlueMarbleClose: function (number) {
    var socket = BlueMarbleSockets.sockets[number];
    if (socket) BlueMarbleSockets.end(socket, 1000, '');
    delete BlueMarbleSockets.sockets[number];
  }
});
