/** {@code make image}: the container image, made without a daemon and without a registry; {@code make image-check} starts it. */
package dev.redismaintenance.tools.image;
