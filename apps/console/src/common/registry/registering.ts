/** The command that registers a first service at the platform from which the page comes. */
export const REGISTERING = `corral service register quotes 127.0.0.1:8080 --url ${document.baseURI.replace(/\/$/u, '')}`;
